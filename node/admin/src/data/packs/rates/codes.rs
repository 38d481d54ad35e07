//! The currency codes of ISO 4217.

use lakewright_proto::{Error, invalid};

/// The current and recently withdrawn codes that do not start with X, and the offshore yuan.
const CODES: &str = "\
    AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BHD BIF BMD BND BOB BOV BRL BSD BTN \
    BWP BYN BZD CAD CDF CHE CHF CHW CLF CLP CNH CNY COP COU CRC CUC CUP CVE CZK DJF DKK DOP DZD \
    EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GNF GTQ GYD HKD HNL HRK HTG HUF IDR ILS INR IQD \
    IRR ISK JMD JOD JPY KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL LYD MAD MDL MGA \
    MKD MMK MNT MOP MRU MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP \
    PKR PLN PYG QAR RON RSD RUB RWF SAR SBD SCR SDG SEK SGD SHP SLE SLL SOS SRD SSP STN SVC SYP \
    SZL THB TJS TMT TND TOP TRY TTD TWD TZS UAH UGX USD USN UYI UYU UYW UZS VED VES VND VUV WST \
    YER ZAR ZMW ZWG ZWL";

/// Fails if a code is probably mistyped. X starts the codes of no country, which include private ones.
pub(super) fn require_assigned(code: &str) -> Result<(), Error> {
    if code.starts_with('X') || CODES.split(' ').any(|assigned| assigned == code) {
        return Ok(());
    }
    Err(invalid(format!("{code} is not the code of a currency; use one of ISO 4217, such as EUR")))
}
